// Command assay-clients runs the clients of a subject file in the program world. assay builds it for
// wasip1 and starts it.
package main

import (
	"log"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
)

func main() {
	s, err := assemble.ClientsSubject()
	if err != nil {
		log.Fatal(err)
	}
	assay.Main(s)
}
