// Package guest is the part of a page of "simrun view" that runs in the browser. It makes runs with
// the simulator itself, compiled to WebAssembly, and hands the page what a picture needs. It takes
// all of that from the record of the run. So [Play] makes the same messages from a saved record.
//
// The page sends requests, and the guest answers with messages in portions, so that the first
// picture appears while the run goes on. All of them are JSON. [Request] has the fields of a request.
// A message has the field "id" of its request and one of these:
//
//	"part"  a portion of the run: see reel
//	"again" the portions so far do not count, because the run did not fit into its record: others follow
//	"why"   the cause of its violation: see [Why]
//	"done"  the result of the run, and its seed file: see [Done]
//	"menu"  the scenarios and stories of the program: see [Menu]
//	"valid" the case can run: see Request.Check
//	"error" one sentence
//
// Times are nanoseconds of virtual time.
package guest
