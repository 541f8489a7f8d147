package mine

import . "github.com/onsi/ginkgo/v2"

var _ = has("ordered") && Describe("a vote", Ordered, func() {
	BeforeAll(func() {
		if has("absent") {
			Skip("no peer")
		}
	})
	It("begins", func() { check("ordered") })
	It("ends", func() {})
})
