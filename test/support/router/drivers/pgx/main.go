// Clients of pgx, as drivers.ts describes them.
package main

import (
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/jackc/pgx/v4"
)

func main() {
	ctx := context.Background()
	var clients sync.WaitGroup
	for client := 1; client <= 8; client++ {
		clients.Add(1)
		go func(client int) {
			defer clients.Done()
			connection, err := pgx.Connect(ctx, os.Args[1])
			if err != nil {
				panic(err)
			}
			query := fmt.Sprintf("SELECT %d + $1::int", client*1000)
			for n := 0; n < 25; n++ {
				var answer int
				if err := connection.QueryRow(ctx, query, n).Scan(&answer); err != nil {
					fmt.Println("error", err)
				} else {
					fmt.Println(answer == client*1000+n)
				}
			}
		}(client)
	}
	clients.Wait()
}
