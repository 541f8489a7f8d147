package history

import "regexp"

// valueForm matches the value of an operation, and any digits that happen to follow it.
var valueForm = regexp.MustCompile(`c\d{1,4}-\d{1,10}(-\d)?`)

// WritesOnlyIn returns the written values that one content of a file has and a later one lacks, each with its key,
// the oldest first. It is a hint for people: it misses values that a server has encoded or compressed.
func (log *Log) WritesOnlyIn(before, after []byte) (keys, values []string) {
	log = log.InParts()
	written := map[string]bool{}
	for _, o := range log.History {
		written[o.Written()] = true
	}
	had, has := ValuesIn(before, written), ValuesIn(after, written)
	for _, o := range log.History {
		if value := o.Written(); had[value] && !has[value] {
			keys, values = append(keys, o.Key), append(values, value)
		}
	}
	return keys, values
}

// ValuesIn returns those of the written values that some bytes have.
func ValuesIn(content []byte, written map[string]bool) map[string]bool {
	found := map[string]bool{}
	for _, word := range valueForm.FindAll(content, -1) {
		for ; len(word) > 0; word = word[:len(word)-1] {
			if written[string(word)] {
				found[string(word)] = true
				break
			}
		}
	}
	return found
}
