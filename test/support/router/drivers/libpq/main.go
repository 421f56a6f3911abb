// Clients of lib/pq, as drivers.ts describes them.
package main

import (
	"database/sql"
	"fmt"
	"os"
	"sync"

	_ "github.com/lib/pq"
)

func main() {
	db, err := sql.Open("postgres", os.Args[1])
	if err != nil {
		panic(err)
	}
	db.SetMaxIdleConns(8)
	var clients sync.WaitGroup
	for client := 1; client <= 8; client++ {
		clients.Add(1)
		go func(client int) {
			defer clients.Done()
			query := fmt.Sprintf("SELECT %d + $1::int", client*1000)
			for n := 0; n < 25; n++ {
				var answer int
				if err := db.QueryRow(query, n).Scan(&answer); err != nil {
					fmt.Println("error", err)
				} else {
					fmt.Println(answer == client*1000+n)
				}
			}
		}(client)
	}
	clients.Wait()
}
