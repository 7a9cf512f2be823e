package faulty

import (
	"encoding/json"
	"io"
)

// Exchange sends a request, reads the answer and closes the connection. A server confirms the receipt of a request
// before it shows any symptom, and Exchange then calls received.
func Exchange(conn io.ReadWriteCloser, q Request, received func()) (a Answer, err error) {
	defer conn.Close()
	if err := json.NewEncoder(conn).Encode(q); err != nil {
		return nil, err
	}

	replies := json.NewDecoder(conn)
	if err := replies.Decode(new(struct{})); err != nil {
		return nil, err
	}
	received()

	err = replies.Decode(&a)
	return a, err
}
