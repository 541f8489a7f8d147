package gotest

// A goroutine can crash or exit long after its test has ended, or beside parallel tests. The runtime knows its owner: the test or
// subtest from which it descends, through any go statements and timers.

// owners has the owners in one start of the program.
type owners struct {
	tests   []string // by number, from 1
	crashed string   // of the goroutine that has crashed or exited last; "" if TestMain or an init function has started it
}

// Owns implements native.Scheduler.
func (s *scheduler) Owns(test string) int {
	o := &s.world.output.owners
	o.tests = append(o.tests, test)
	return len(o.tests)
}

// Crashes implements native.Scheduler.
func (s *scheduler) Crashes(owner int) {
	o := &s.world.output.owners
	o.crashed = ""
	if owner >= 1 && owner <= len(o.tests) {
		o.crashed = o.tests[owner-1]
	}
}

// blamed returns the test for the last crash, and a remark if another test runs. A subtest that runs is more exact than
// the owner around it.
func (j *judge) blamed() (test, remark string) {
	owner, current := j.owners.crashed, j.current()
	switch {
	case owner == "", owner == current, isInside(current, owner):
		return current, ""
	case current == "":
		return owner, ""
	}
	return owner, "this test has started the goroutine, which fails during " + current
}
