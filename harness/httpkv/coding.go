package httpkv

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// maxDecoded bounds a decompressed body, which may be a thousand times as large as the reply.
const maxDecoded = 256 << 20

// decodeBody undoes a content coding. A server may use one unasked if the request has no Accept-Encoding, and adding
// that header would change the history of every stored run.
func decodeBody(body []byte, coding string) (decoded []byte, err error) {
	if len(body) == 0 {
		return body, nil
	}

	var decoder io.ReadCloser
	switch strings.ToLower(coding) {
	case "gzip", "x-gzip":
		decoder, err = gzip.NewReader(bytes.NewReader(body))
	case "deflate":
		decoder, err = zlib.NewReader(bytes.NewReader(body))
	case "br", "zstd", "compress":
		err = errors.ErrUnsupported
	default: // Some servers name a character set here.
		return body, nil
	}
	if err == nil {
		decoded, err = io.ReadAll(http.MaxBytesReader(nil, decoder, maxDecoded))
	}
	if err != nil {
		return nil, fmt.Errorf("cannot decode the content coding %s (%v): "+
			"add Accept-Encoding: identity to the driver's headers", coding, err)
	}
	return decoded, nil
}
