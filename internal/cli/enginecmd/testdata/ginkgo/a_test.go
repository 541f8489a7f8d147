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

func hangIf(word string) {
	if has(word) {
		awaitLeader()
	}
}

var _ = BeforeSuite(func() { check("setup"); hangIf("early") })
var _ = AfterSuite(func() { hangIf("late") })

var _ = Describe("a log", func() {
	BeforeEach(func() {
		if has("skip") {
			Skip("no disk")
		}
	})
	AfterEach(shutDown)
	Context("appends", func() {
		AfterEach(func() { check("clean"); hangIf("block") })
		It("one", func() {
			defer func() {
				if has("defer") {
					panic("closed")
				}
			}()
			lookUp()
			check("append")
		})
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
	if has("focus") {
		FIt("votes", func() { check("focus") })
	}
	if has("pending") {
		PIt("votes", func() {})
	}
})

func TestSuite(t *testing.T) {
	if has("wrap") {
		RunSpecs(struct{ GinkgoTestingT }{t}, "suite")
		return
	}
	RunSpecs(t, "suite")
	if has("after") {
		t.Fail()
	}
}
