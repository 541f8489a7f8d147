package sentences

import "strings"

// CaseNote begins a remark on the whole case, at the end of the text of a violation.
const CaseNote = " (this case "

// CutCaseNote returns the text of a violation without that remark, and the remark or "".
func CutCaseNote(detail string) (rest, note string) {
	if at := strings.LastIndex(detail, CaseNote); at >= 0 && strings.HasSuffix(detail, ")") {
		return detail[:at], detail[at:]
	}
	return detail, ""
}
