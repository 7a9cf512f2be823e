package machine

// notePeakMemory records the memory of a process that ends. It never shrinks, so that is its peak.
func (p *process) notePeakMemory() {
	bytes := int64(len(p.linear.all))
	for _, v := range p.views { // Databases map far more than their files contain, and never touch the rest.
		bytes -= max(0, int64(v.len)-int64(len(v.file.inode.blocks))*blockSize)
	}
	p.m.peakMemory = max(p.m.peakMemory, bytes)
}

// PeakMemory adds up the bytes of each machine's largest process. The cluster must be closed.
func (c *Cluster) PeakMemory() (bytes int64) {
	for _, m := range c.machines {
		bytes += m.peakMemory
	}
	return bytes
}
