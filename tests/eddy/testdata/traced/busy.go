// An echo node that looks for work without waiting. A select over two channels draws a random number,
// so the loop never has the same state twice.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	work := make(chan message)
	stop := make(chan int)
	go func() {
		for {
			select {
			case m := <-work:
				m.Src, m.Dest = m.Dest, m.Src
				m.Body["type"] = m.Body["type"].(string) + "_ok"
				m.Body["in_reply_to"] = m.Body["msg_id"]
				line, _ := json.Marshal(m)
				fmt.Println(string(line))
			case <-stop:
				return
			default:
			}
		}
	}()
	in := bufio.NewScanner(os.Stdin)
	for in.Scan() {
		var m message
		json.Unmarshal(in.Bytes(), &m)
		work <- m
	}
}
