package derive

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// file is a source file of a package.
type file struct {
	name   string // relative to the root of the tree, with slashes
	text   []byte
	tree   *ast.File
	set    *token.FileSet
	places []*place
}

func (f *file) offset(p token.Pos) int { return f.set.PositionFor(p, false).Offset }

// edit replaces length bytes of a file at an offset by text.
type edit struct {
	at, length int
	text       string
	place      *place
	end        bool // the text ends the place
	// Edits at the same offset: ends come first. Of two beginnings, the one of the longer part comes
	// first, and of two ends, the one of the shorter part. The order decides between equal parts.
	span, order int
}

func compareEdits(a, b edit) int {
	switch {
	case a.at != b.at:
		return cmp.Compare(a.at, b.at)
	case a.end && b.end:
		return cmp.Or(cmp.Compare(a.span, b.span), cmp.Compare(b.order, a.order))
	case a.end:
		return -1
	case b.end:
		return 1
	}
	return cmp.Or(cmp.Compare(b.span, a.span), cmp.Compare(a.order, b.order))
}

// span is where a place is in the written file.
type span struct {
	from, to int
	place    *place
}

// inner makes an edit come after all others at its offset.
const inner = -1

// edits returns the edits for the places that are not dropped.
func (f *file) edits(places []*place) (edits []edit) {
	for order, p := range places {
		if p.dropped {
			continue
		}
		from, to := f.offset(p.from), f.offset(p.to)
		begin := edit{at: from, text: fmt.Sprintf("%s%d%s", p.call, p.number, p.separator), place: p, span: to - from, order: order}
		if p.callee != nil { // min(a, b) becomes planted.Min(5, a, b)
			begin.length, begin.text = len(p.callee.Name), p.call
			edits = append(edits, edit{at: f.offset(p.callee.End()), length: 1, text: fmt.Sprintf("(%d, ", p.number), place: p, order: order})
		}
		if p.operator.IsValid() {
			edits = append(edits, edit{at: f.offset(p.operator), length: p.length, text: ",", place: p, span: inner})
		}
		edits = append(edits, begin, edit{at: to, text: p.after, place: p, end: true, span: to - from, order: order})
	}
	return edits
}

// write returns the source of a file with the calls of all places that are not dropped. A large
// function stays as it is, and gets a copy with the calls.
func (f *file) write() (text []byte, spans []span) {
	var here []*place
	var copies []*ast.FuncDecl
	inside := make(map[*ast.FuncDecl][]*place)
	for _, p := range f.places {
		if !p.dropped {
			inside[p.in] = append(inside[p.in], p)
		}
	}
	var dispatch []edit
	for _, d := range f.tree.Decls {
		d, ok := d.(*ast.FuncDecl)
		places := inside[d]
		if !ok || len(places) == 0 {
			continue
		}
		call, ok := callOfCopy(d)
		if !ok {
			here = append(here, places...)
			continue
		}
		copies = append(copies, d)
		dispatch = append(dispatch, edit{
			at: f.offset(d.Body.Lbrace) + 1, text: fmt.Sprintf(" if planted.Here(%d, %d) { %s };", places[0].number, places[len(places)-1].number, call),
		})
	}
	if len(here)+len(copies) == 0 {
		return f.text, nil
	}
	name := edit{at: f.offset(f.tree.Name.End()), text: fmt.Sprintf("; import planted %q", PlantedPath)}
	var out bytes.Buffer
	spans = f.apply(&out, 0, len(f.text), append(append(f.edits(here), dispatch...), name))
	for _, d := range copies {
		// Positions in the copy mean the lines of the original.
		at := f.set.PositionFor(d.Pos(), false)
		fmt.Fprintf(&out, "\n/*line :%d:%d*/", at.Line, at.Column)
		edits := append(f.edits(inside[d]), edit{at: f.offset(d.Name.End()), text: copied})
		spans = append(spans, f.apply(&out, at.Offset, f.offset(d.End()), edits)...)
	}
	return out.Bytes(), spans
}

// apply writes a part of the source with edits. It returns where the places are.
func (f *file) apply(out *bytes.Buffer, from, to int, edits []edit) (spans []span) {
	slices.SortStableFunc(edits, compareEdits)
	begun := make(map[*place]int)
	for _, e := range edits {
		out.Write(f.text[from:e.at])
		if _, ok := begun[e.place]; !ok {
			begun[e.place] = out.Len()
		}
		out.WriteString(e.text)
		from = e.at + e.length
		if e.end {
			spans = append(spans, span{begun[e.place], out.Len(), e.place})
		}
	}
	out.Write(f.text[from:to])
	return spans
}

// copied ends the name of a copy.
const copied = "_planted"

// largeFunction is the number of nodes in a syntax tree from which on a function gets a copy. The
// compiler inlines most smaller ones, and a call of a copy would prevent that as the places do.
const largeFunction = 50

// callOfCopy returns the statement with which a function calls its copy. It fails if the function is
// small, or if its parameters have no names to pass on.
func callOfCopy(d *ast.FuncDecl) (call string, ok bool) {
	nodes := 0
	ast.Inspect(d.Body, func(n ast.Node) bool { nodes++; return true })
	if nodes < 2*largeFunction { // Inspect also calls at the end of each node
		return "", false
	}
	return CallOf(d, copied)
}

// CallOf returns the statement with which a function calls its copy, whose name ends with suffix. It
// fails if its parameters have no names to pass on.
func CallOf(d *ast.FuncDecl, suffix string) (call string, ok bool) {
	if d.Type.TypeParams != nil {
		return "", false
	}
	call = d.Name.Name + suffix
	if d.Recv != nil {
		names := d.Recv.List[0].Names
		if len(names) == 0 || names[0].Name == "_" {
			return "", false
		}
		call = names[0].Name + "." + call
	}
	var arguments []string
	for _, field := range d.Type.Params.List {
		if len(field.Names) == 0 {
			return "", false
		}
		for _, name := range field.Names {
			if name.Name == "_" {
				return "", false
			}
			argument := name.Name
			if _, many := field.Type.(*ast.Ellipsis); many {
				argument += "..."
			}
			arguments = append(arguments, argument)
		}
	}
	call += "(" + strings.Join(arguments, ", ") + ")"
	if d.Type.Results.NumFields() > 0 {
		return "return " + call, true
	}
	return call + "; return", true
}

// blame drops the places that cause an error at an offset of the written file: the innermost one
// there, or else all in that line. It returns false if there are none.
func blame(text []byte, spans []span, at int) bool {
	var innermost *span
	for i := range spans {
		if s := &spans[i]; s.from <= at && at < s.to && (innermost == nil || s.to-s.from <= innermost.to-innermost.from) {
			innermost = s
		}
	}
	if innermost != nil {
		innermost.place.dropped = true
		return true
	}
	from, to := line(text, at, at)
	found := false
	for _, s := range spans {
		if s.from < to && from < s.to {
			s.place.dropped, found = true, true
		}
	}
	return found
}

// line returns where the lines with a part of a text begin and end.
func line(text []byte, from, to int) (begin, end int) {
	begin, end = bytes.LastIndexByte(text[:from], '\n')+1, len(text)
	if n := bytes.IndexByte(text[to:], '\n'); n >= 0 {
		end = to + n
	}
	return begin, end
}

// describe returns the source of the original and of a mutant, in one line each.
func (f *file) describe(d difference) (before, after string) {
	from, to := f.offset(d.from), f.offset(d.to)
	if d.text == "" {
		return flat(string(f.text[from:to])), "(removed)"
	}
	begin, end := line(f.text, from, to)
	return flat(string(f.text[begin:end])), flat(string(f.text[begin:from]) + d.text + string(f.text[to:end]))
}

// sourceMost is the limit for the length of source in reports.
const sourceMost = 200

// flat returns source in one line, without comments at the ends of lines.
func flat(source string) string {
	var lines []string
	for line := range strings.SplitSeq(source, "\n") {
		if at := strings.Index(line, "// "); at >= 0 && strings.Count(line[:at], `"`)%2 == 0 {
			line = line[:at]
		}
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	source = strings.Join(lines, " ")
	if runes := []rune(source); len(runes) > sourceMost {
		source = string(runes[:sourceMost]) + " ..."
	}
	return source
}
