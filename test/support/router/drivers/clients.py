"""Clients of psycopg, as drivers.ts describes them. It prepares a statement at its sixth use."""
import sys
from concurrent.futures import ThreadPoolExecutor

import psycopg


def run(client):
    with psycopg.connect(sys.argv[1], autocommit=True) as connection:
        query = f"SELECT {client * 1000} + %s::int"
        return [connection.execute(query, [n]).fetchone()[0] == client * 1000 + n for n in range(25)]


for answers in ThreadPoolExecutor(8).map(run, range(1, 9)):
    for is_right in answers:
        print(str(is_right).lower())
