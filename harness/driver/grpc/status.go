package grpc

import (
	"errors"
	"fmt"
	nethttp "net/http"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/httpkv"
)

// Status lists status codes by their meaning. Any other code but OK is an unknown outcome.
type Status struct {
	// Unchanged is the codes which mean that the operation did not take effect and never will.
	Unchanged []string `yaml:"unchanged"`
	// Absent is the codes which mean that the key has no value.
	Absent []string `yaml:"absent"`
	// Mismatch is the codes which mean that a compare-and-set found a different value.
	Mismatch []string `yaml:"mismatch"`
	// NotAReplica is the codes with which local answers for another node's key.
	NotAReplica []string `yaml:"not-a-replica"`
}

// httpStatus returns the status that stands for a code. Those of errors have no meaning in the HTTP driver.
func httpStatus(c codes.Code) int {
	if c == codes.OK {
		return nethttp.StatusOK
	}
	return 550 + int(min(c, codes.Unauthenticated+1))
}

func (s Status) asHTTP() (h http.Status, err error) {
	listed := map[codes.Code]bool{}
	translate := func(names []string) (statuses []int) {
		for _, name := range names {
			var c codes.Code
			switch invalid := c.UnmarshalJSON([]byte(strconv.Quote(strings.ToUpper(name)))); {
			case invalid != nil || c == codes.OK:
				err = fmt.Errorf("status: %q is not the name of an error code, such as NOT_FOUND", name)
			case listed[c]:
				err = fmt.Errorf("status: %s is listed twice", name)
			}
			listed[c] = true
			statuses = append(statuses, httpStatus(c))
		}
		return statuses
	}
	h = http.Status{
		Unchanged: translate(s.Unchanged), Absent: translate(s.Absent), Mismatch: translate(s.Mismatch),
		NotAReplica: translate(s.NotAReplica),
	}
	return h, err
}

// diagnose makes the error of a readiness check permanent if waiting cannot resolve it.
func (s Status) diagnose(err error) error {
	code := httpStatus(status.Code(err)) // The library derives one from a response that is not gRPC.
	if answer, ok := errors.AsType[*httpkv.StatusError](err); ok {
		code = answer.Code
	}
	switch {
	case code == httpStatus(codes.NotFound) && s.Absent == nil:
		return kvdriver.Permanent(fmt.Errorf("%w: if that means an absent key, list NOT_FOUND in status.absent", err))
	case code == httpStatus(codes.Unimplemented), code == httpStatus(codes.Unauthenticated):
		return kvdriver.Permanent(fmt.Errorf("%w: check the driver's requests and metadata", err))
	}
	return err
}
