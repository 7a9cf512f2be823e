//go:build !linux

package gctuning

func preferHugePages(int) {}
