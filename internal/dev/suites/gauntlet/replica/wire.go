package replica

import (
	"context"
	"encoding/json"
	"io"
	"net"
)

// Call sends a request to the server at an address.
func Call(ctx context.Context, addr string, q Request) (Values, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	return Exchange(conn, q)
}

// Exchange sends a request, reads the answer and closes the connection.
func Exchange(conn io.ReadWriteCloser, q Request) (answer Values, err error) {
	defer conn.Close()
	if err := json.NewEncoder(conn).Encode(q); err != nil {
		return nil, err
	}
	err = json.NewDecoder(conn).Decode(&answer)
	return answer, err
}
