package further

import "time"

// Within returns the limit for the time that is left, which may be over.
func Within(left time.Duration) Limit {
	if left <= 0 {
		return Off
	}
	return Limit(left)
}
