package mine

import (
	"os"
	"sync/atomic"
	"time"

	"github.com/onsi/ginkgo/v2"
)

var _ = os.Getenv("VARIANT") == "sleep" && ginkgo.It("starts", func() {
	var steps atomic.Int32
	go func() {
		for steps.Add(1) < 400 {
		}
	}()
	time.Sleep(10 * time.Millisecond)
	if steps.Load() < 400 {
		ginkgo.Fail("not up")
	}
})
