package workload

// VerbOf returns the verb of an operation of a client, or "" if the run has no such operation.
func (w *Workload) VerbOf(client, number uint64) string {
	for _, o := range w.history {
		if o.client == client && o.Number == number {
			return o.verb.name
		}
	}
	return ""
}
