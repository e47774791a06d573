// Starts the image that is its argument, prints where clients find the broker, and stops it at the end of the input.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func main() {
	ctx := context.Background()
	container, err := kafka.Run(ctx, os.Args[1])
	defer func() {
		if err := testcontainers.TerminateContainer(container); err != nil {
			log.Fatal(err)
		}
	}()
	if err != nil {
		log.Panic(err)
	}
	brokers, err := container.Brokers(ctx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("ready", brokers[0])
	io.Copy(io.Discard, os.Stdin)
}
