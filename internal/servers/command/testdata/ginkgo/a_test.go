package mine

import (
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
)

func has(word string) bool { return strings.Contains(os.Getenv("VARIANT"), word) }

func check(word string) {
	if has(word) {
		Fail("wrong: "+word, 1)
	}
}

var (
	mu    sync.Mutex
	tries int
)

func lookUp()      { mu.Lock(); mu.Unlock() }
func shutDown()    { mu.Lock(); mu.Unlock() }
func awaitLeader() { <-make(chan bool) }

var _ = BeforeSuite(func() { check("setup") })

var _ = Describe("a log", func() {
	BeforeEach(func() {
		if has("skip") {
			Skip("no disk")
		}
	})
	AfterEach(shutDown)
	It("appends", func() {
		lookUp()
		check("append")
	})
	It("commits", func() {
		switch tries++; {
		case has("panic"):
			defer shutDown()
			lookUp()
			panic("no leader")
		case has("beside"):
			go func() { panic("no follower") }()
			time.Sleep(time.Second)
		case has("hang"):
			awaitLeader()
		case tries == 1:
			check("flake")
		}
	})
	It("commits", func() { check("twin") })
})

func TestSuite(t *testing.T) {
	RunSpecs(t, "suite")
	if has("after") {
		t.Fail()
	}
}
