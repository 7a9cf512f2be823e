package overload

import (
	"os"
	"strconv"
	"strings"
	"time"
)

// CPU is the state of the machine's processors. A figure that the kernel does not report is 0.
type CPU struct {
	Pressure time.Duration // the total time since boot in which a task was waiting for a CPU
	Count    int
	Runnable int // tasks that run or wait for a CPU
}

// ReadCPU reads the state from Linux's /proc.
func ReadCPU() CPU {
	pressure, _ := os.ReadFile("/proc/pressure/cpu")
	stat, _ := os.ReadFile("/proc/stat")
	return parseCPU(string(pressure), string(stat))
}

func parseCPU(pressure, stat string) CPU {
	cpu := CPU{Pressure: parsePressure(pressure)}
	for line := range strings.Lines(stat) {
		switch name, value, _ := strings.Cut(line, " "); {
		case name == "procs_running":
			cpu.Runnable, _ = strconv.Atoi(strings.TrimSpace(value))
		case name != "cpu" && strings.HasPrefix(name, "cpu"):
			cpu.Count++
		}
	}
	return cpu
}

// parsePressure reads the microseconds in a first line such as "some avg10=0.00 … total=12".
func parsePressure(text string) time.Duration {
	line, _, _ := strings.Cut(text, "\n")
	_, total, _ := strings.Cut(line, " total=")
	micros, err := strconv.ParseUint(total, 10, 53) // more bits would overflow a Duration
	if err != nil || !strings.HasPrefix(line, "some ") {
		return 0
	}
	return time.Duration(micros) * time.Microsecond
}
