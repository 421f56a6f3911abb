// A writer of lab/client/impatient.ts with lib/pq. Arguments: the connection string, and the first number.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	_ "github.com/lib/pq"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	connection := must(must(sql.Open("postgres", os.Args[1])).Conn(context.Background()))
	for n, errors := must(strconv.Atoi(os.Args[2])), 0; errors < 3; n++ {
		ctx, end := context.WithTimeout(context.Background(), 500*time.Millisecond)
		stop := context.AfterFunc(ctx, func() { fmt.Println("cancel", n) })
		_, err := connection.ExecContext(ctx, fmt.Sprintf("INSERT INTO numbers VALUES (%d)", n))
		stop()
		end()
		if err == nil {
			fmt.Println("ok", n)
			errors = 0
		} else {
			log.Print(err)
			errors++
		}
		time.Sleep(100 * time.Millisecond)
	}
}
