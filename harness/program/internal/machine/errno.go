package machine

import "fmt"

// errno is an error number of WASI preview 1.
type errno uint32

const (
	success       errno = 0
	eACCES        errno = 2
	eADDRINUSE    errno = 3
	eADDRNOTAVAIL errno = 4
	eAGAIN        errno = 6
	eBADF         errno = 8
	eCONNREFUSED  errno = 14
	eCONNRESET    errno = 15
	eDESTADDRREQ  errno = 17
	eEXIST        errno = 20
	eFBIG         errno = 22
	eHOSTUNREACH  errno = 23
	eINPROGRESS   errno = 26
	eINVAL        errno = 28
	eIO           errno = 29
	eISDIR        errno = 31
	eLOOP         errno = 32
	eMFILE        errno = 33
	eMSGSIZE      errno = 35
	eNAMETOOLONG  errno = 37
	eNOENT        errno = 44
	eNOMEM        errno = 48
	eNOSPC        errno = 51
	eNOTCONN      errno = 53
	eNOTDIR       errno = 54
	eNOTEMPTY     errno = 55
	eNOTSOCK      errno = 57
	ePIPE         errno = 64
	eTIMEDOUT     errno = 73
)

var errnoNames = map[errno]string{
	success: "ok", eACCES: "EACCES", eADDRINUSE: "EADDRINUSE", eAGAIN: "EAGAIN", eBADF: "EBADF", eCONNREFUSED: "ECONNREFUSED",
	eCONNRESET: "ECONNRESET", eDESTADDRREQ: "EDESTADDRREQ", eEXIST: "EEXIST", eHOSTUNREACH: "EHOSTUNREACH", eINPROGRESS: "EINPROGRESS", eINVAL: "EINVAL",
	eIO: "EIO", eISDIR: "EISDIR", eLOOP: "ELOOP", eMSGSIZE: "EMSGSIZE", eNOENT: "ENOENT", eNOSPC: "ENOSPC", eNOTCONN: "ENOTCONN", eNOTDIR: "ENOTDIR",
	eNOTEMPTY: "ENOTEMPTY", eNOTSOCK: "ENOTSOCK", ePIPE: "EPIPE", eTIMEDOUT: "ETIMEDOUT",
	eADDRNOTAVAIL: "EADDRNOTAVAIL", eFBIG: "EFBIG", eMFILE: "EMFILE", eNAMETOOLONG: "ENAMETOOLONG", eNOMEM: "ENOMEM",
}

func (e errno) Error() string {
	if name := errnoNames[e]; name != "" {
		return name
	}
	return fmt.Sprintf("errno %d", uint32(e))
}
