package derive

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strconv"
	"strings"

	"raftsim/internal/tools/mutants/planted"
)

// place is a part of the source that one or more mutants change. A call of package planted stands
// around it.
type place struct {
	from, to  token.Pos
	call      string       // the text before the part, up to the number of the place
	separator string       // the text after the number
	after     string       // the text after the part
	number    int          // of the place in the program
	operator  token.Pos    // of a comparison: a comma replaces the operator
	length    int          // of the operator
	callee    *ast.Ident   // min or max: the call replaces this name
	mutants   []difference // by variant
	in        *ast.FuncDecl
	dropped   bool // it does not compile
}

// difference is the source of a mutant.
type difference struct {
	variant  int
	kind     Kind
	from, to token.Pos // the text that changes
	text     string    // that replaces it
}

// walker collects the places of a file.
type walker struct {
	info   *types.Info
	local  *types.Package
	names  map[string]string // imported packages: their names in the file, by path
	text   func(from, to token.Pos) string
	in     *ast.FuncDecl
	tails  map[ast.Stmt]bool // statements that end their function; see markTail
	places []*place
}

func (w *walker) file(f *ast.File) {
	for _, d := range f.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil {
			w.in = f
			w.body(f.Body)
		}
	}
}

// functionName returns the name of a function in ids of mutants, like "raftLog.slice".
func functionName(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	return receiver(f.Recv.List[0].Type) + "." + f.Name.Name
}

func receiver(t ast.Expr) string {
	switch t := t.(type) {
	case *ast.StarExpr:
		return receiver(t.X)
	case *ast.IndexExpr:
		return receiver(t.X)
	case *ast.IndexListExpr:
		return receiver(t.X)
	case *ast.Ident:
		return t.Name
	}
	return "_"
}

// add adds a place around a node: an argument of a call.
func (w *walker) add(n ast.Node, call string, d ...difference) *place {
	p := &place{from: n.Pos(), to: n.End(), call: call, separator: ", ", after: ")", mutants: d, in: w.in}
	w.places = append(w.places, p)
	return p
}

func (w *walker) body(b *ast.BlockStmt) {
	w.markTail(b)
	w.statements(b.List)
}

// markTail notes the statements that end a function. Without such a return the function would not
// compile, or would return there anyway.
func (w *walker) markTail(s ast.Stmt) {
	last := func(list []ast.Stmt) {
		if len(list) > 0 {
			w.markTail(list[len(list)-1])
		}
	}
	switch s := s.(type) {
	case *ast.BlockStmt:
		last(s.List)
	case *ast.LabeledStmt:
		w.markTail(s.Stmt)
	case *ast.IfStmt:
		last(s.Body.List)
		if s.Else != nil {
			w.markTail(s.Else)
		}
	case *ast.SwitchStmt:
		w.markTail(s.Body)
		for _, c := range s.Body.List {
			last(c.(*ast.CaseClause).Body)
		}
	case *ast.TypeSwitchStmt:
		for _, c := range s.Body.List {
			last(c.(*ast.CaseClause).Body)
		}
	case *ast.SelectStmt:
		for _, c := range s.Body.List {
			last(c.(*ast.CommClause).Body)
		}
	case *ast.ReturnStmt, *ast.ExprStmt:
		w.tails[s] = true
	}
}

func (w *walker) statements(list []ast.Stmt) {
	for _, s := range list {
		w.statement(s, true)
	}
}

// statement adds the places in a statement. It may be removed if it is one of a list.
func (w *walker) statement(s ast.Stmt, listed bool) {
	if kind := w.removable(s); listed && kind != "" {
		end := s.End()
		switch loop := s.(type) { // the report shows the head of a loop
		case *ast.RangeStmt:
			end = loop.Body.Lbrace
		case *ast.ForStmt:
			end = loop.Body.Lbrace
		}
		p := w.add(s, "if planted.Do(", difference{kind: kind, from: s.Pos(), to: end})
		p.separator, p.after = ") { ", " }"
	}
	switch s := s.(type) {
	case *ast.IfStmt:
		w.optional(s.Init)
		w.condition(s.Cond)
		w.statements(s.Body.List)
		w.optional(s.Else)
	case *ast.ForStmt:
		w.optional(s.Init)
		if s.Cond != nil {
			w.expression(s.Cond)
		}
		w.optional(s.Post)
		w.statements(s.Body.List)
	case *ast.RangeStmt:
		w.expression(s.X)
		w.statements(s.Body.List)
	case *ast.SwitchStmt:
		w.optional(s.Init)
		if s.Tag != nil {
			w.expression(s.Tag)
		}
		for _, c := range s.Body.List {
			c := c.(*ast.CaseClause)
			for _, e := range c.List {
				if s.Tag == nil {
					w.condition(e)
				}
			}
			w.statements(c.Body)
		}
	case *ast.TypeSwitchStmt:
		w.optional(s.Init)
		for _, c := range s.Body.List {
			w.statements(c.(*ast.CaseClause).Body)
		}
	case *ast.SelectStmt:
		for _, c := range s.Body.List {
			w.statements(c.(*ast.CommClause).Body)
		}
	case *ast.BlockStmt:
		w.statements(s.List)
	case *ast.LabeledStmt:
		w.statement(s.Stmt, false)
	case *ast.AssignStmt:
		for _, e := range s.Lhs {
			w.expression(e)
		}
		for _, e := range s.Rhs {
			w.value(e)
		}
	case *ast.ReturnStmt:
		for _, e := range s.Results {
			w.value(e)
		}
	case *ast.ExprStmt:
		w.expression(s.X)
	case *ast.IncDecStmt:
		w.expression(s.X)
	case *ast.SendStmt:
		w.value(s.Value)
	case *ast.DeferStmt:
		w.expression(s.Call)
	case *ast.GoStmt:
		w.expression(s.Call)
	case *ast.DeclStmt:
		if d, ok := s.Decl.(*ast.GenDecl); ok && d.Tok == token.VAR {
			for _, spec := range d.Specs {
				for _, e := range spec.(*ast.ValueSpec).Values {
					w.value(e)
				}
			}
		}
	}
}

func (w *walker) optional(s ast.Stmt) {
	if s != nil {
		w.statement(s, false)
	}
}

// removable returns the kind of the mutant without the statement, or "" if there is none.
func (w *walker) removable(s ast.Stmt) Kind {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		if !w.tails[s] {
			return Return
		}
	case *ast.BranchStmt:
		if s.Tok == token.BREAK || s.Tok == token.CONTINUE {
			return Remove
		}
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); !ok || !w.tails[s] || !isNamed(call.Fun, "panic") {
			return Remove
		}
	case *ast.AssignStmt:
		if s.Tok != token.DEFINE && !isNamed(s.Lhs[0], "_") {
			return Remove
		}
	case *ast.ForStmt:
		if s.Cond != nil { // a function may end with an endless loop
			return Remove
		}
	case *ast.IncDecStmt, *ast.SendStmt, *ast.DeferStmt, *ast.GoStmt, *ast.RangeStmt:
		return Remove
	}
	return ""
}

func isNamed(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}

// condition adds the mutants of a condition, and the places inside it.
func (w *walker) condition(e ast.Expr) {
	switch b, ok := ast.Unparen(e).(*ast.BinaryExpr); {
	case ok && b.Op == token.LAND:
		w.operands(b, True, False)
	case ok && b.Op == token.LOR:
		w.operands(b, False, True)
	default:
		w.decide(e, Negate, True, False)
	}
}

// operands adds the mutants of the operands of && or ||, and of those of the operands themselves.
// The mutant ignored drops an operand. The mutant whole of the first one decides the condition.
func (w *walker) operands(b *ast.BinaryExpr, ignored Kind, whole ...Kind) {
	for _, e := range []ast.Expr{b.X, b.Y} {
		inner, ok := ast.Unparen(e).(*ast.BinaryExpr)
		switch {
		case ok && inner.Op == b.Op: // a && b && c has three operands
			w.operands(inner, ignored, whole...)
		case ok && (inner.Op == token.EQL || inner.Op == token.NEQ):
			w.decide(e, append([]Kind{Negate, ignored}, whole...)...)
		default:
			w.decide(e, append([]Kind{ignored}, whole...)...)
		}
		whole = nil
	}
}

// decide adds mutants of these kinds of an expression that is true or false, and the places inside
// it.
func (w *walker) decide(e ast.Expr, kinds ...Kind) {
	if w.info.Types[e].Value == nil {
		var d []difference
		for _, kind := range kinds {
			switch kind {
			case Negate:
				d = append(d, w.negated(e))
			case True:
				d = append(d, difference{planted.True, True, e.Pos(), e.End(), "true"})
			case False:
				d = append(d, difference{planted.False, False, e.Pos(), e.End(), "false"})
			}
		}
		w.add(e, "planted.Cond(", d...)
	}
	w.expression(e)
}

// opposite has the operators of negated comparisons.
var opposite = map[token.Token]string{
	token.EQL: "!=", token.NEQ: "==", token.LSS: ">=", token.GEQ: "<", token.GTR: "<=", token.LEQ: ">",
}

func (w *walker) negated(e ast.Expr) difference {
	d := difference{planted.Negated, Negate, e.Pos(), e.End(), "!(" + w.text(e.Pos(), e.End()) + ")"}
	switch e := ast.Unparen(e).(type) {
	case *ast.BinaryExpr:
		if text := opposite[e.Op]; text != "" {
			d.from, d.to, d.text = e.OpPos, e.OpPos+token.Pos(len(e.Op.String())), text
		}
	case *ast.UnaryExpr:
		d.text = w.text(e.X.Pos(), e.X.End())
	case *ast.Ident, *ast.SelectorExpr, *ast.CallExpr:
		d.text = "!" + w.text(e.Pos(), e.End())
	}
	return d
}

// value adds the places of an expression whose value is used. If it is a comparison, it also has a
// negated mutant.
func (w *walker) value(e ast.Expr) {
	if b, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && opposite[b.Op] != "" {
		w.decide(e, Negate)
		return
	}
	w.expression(e)
}

// bounds has the comparisons that can be off by one: the function of package planted, and the
// operator of the mutant.
var bounds = map[token.Token][2]string{
	token.LSS: {"planted.Less(", "<="}, token.LEQ: {"planted.AtMost(", "<"},
	token.GTR: {"planted.Greater(", ">="}, token.GEQ: {"planted.AtLeast(", ">"},
}

func (w *walker) expression(e ast.Expr) {
	if w.info.Types[e].Value != nil {
		w.constant(e)
		return
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		w.expression(e.X)
	case *ast.UnaryExpr:
		w.expression(e.X)
	case *ast.StarExpr:
		w.expression(e.X)
	case *ast.SelectorExpr:
		w.expression(e.X)
	case *ast.TypeAssertExpr:
		w.expression(e.X)
	case *ast.IndexExpr:
		w.expression(e.X)
		w.expression(e.Index)
	case *ast.SliceExpr:
		w.expression(e.X)
		for _, bound := range []ast.Expr{e.Low, e.High, e.Max} {
			if bound != nil {
				w.expression(bound)
			}
		}
	case *ast.KeyValueExpr:
		w.value(e.Value)
	case *ast.CompositeLit:
		for _, item := range e.Elts {
			w.value(item)
		}
	case *ast.FuncLit:
		w.body(e.Body)
	case *ast.CallExpr:
		w.call(e)
	case *ast.BinaryExpr:
		w.binary(e)
	}
}

func (w *walker) binary(e *ast.BinaryExpr) {
	switch e.Op {
	case token.LAND:
		w.operands(e, True)
		return
	case token.LOR:
		w.operands(e, False)
		return
	}
	if b := bounds[e.Op]; b[0] != "" {
		length := len(e.Op.String())
		p := w.add(e, b[0], difference{kind: Bound, from: e.OpPos, to: e.OpPos + token.Pos(length), text: b[1]})
		p.operator, p.length = e.OpPos, length
	}
	w.expression(e.X)
	w.expression(e.Y)
}

func (w *walker) call(e *ast.CallExpr) {
	if t := w.info.Types[e.Fun]; t.IsType() {
		w.expression(e.Args[0])
		return
	}
	if id, ok := e.Fun.(*ast.Ident); ok && w.info.Types[e.Fun].IsBuiltin() {
		other := map[string]string{"min": "max", "max": "min"}[id.Name]
		if other != "" && len(e.Args) == 2 && !e.Ellipsis.IsValid() {
			call := map[string]string{"min": "planted.Min", "max": "planted.Max"}[id.Name]
			p := w.add(e, call, difference{kind: MinMax, from: id.Pos(), to: id.End(), text: other})
			p.callee, p.after = id, "" // the call has its own bracket
		}
	} else {
		w.expression(e.Fun)
	}
	for _, a := range e.Args {
		if !w.info.Types[a].IsType() {
			w.value(a)
		}
	}
}

// constant adds the mutant of a constant, unless it is text or the name of one of several things,
// like a state.
func (w *walker) constant(e ast.Expr) {
	t, value := w.info.Types[e].Type, w.info.Types[e].Value
	basic, ok := t.Underlying().(*types.Basic)
	switch {
	case !ok || isEnumeration(t):
	case basic.Info()&types.IsBoolean != 0:
		w.add(e, "planted.Cond(", difference{planted.Negated, Constant, e.Pos(), e.End(), strconv.FormatBool(!constant.BoolVal(value))})
	case basic.Info()&types.IsInteger != 0 && value.Kind() == constant.Int:
		call := "planted.Const("
		if basic.Info()&types.IsUntyped == 0 {
			name, ok := w.nameOf(t)
			if !ok {
				return
			}
			call = "planted.Const[" + name + "]("
		}
		w.add(e, call, difference{kind: Constant, from: e.Pos(), to: e.End(), text: w.changed(e, value)})
	}
}

// changed returns the source of a constant that the mutant changes; see planted.Const.
func (w *walker) changed(e ast.Expr, value constant.Value) string {
	source := w.text(e.Pos(), e.End())
	if b, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && b.Op != token.MUL {
		source = "(" + source + ")"
	}
	_, literal := e.(*ast.BasicLit)
	switch {
	case constant.Compare(value, token.GEQ, constant.MakeInt64(planted.Double)):
		return "2*" + source
	case literal:
		return constant.BinaryOp(value, token.ADD, constant.MakeInt64(1)).ExactString()
	}
	return source + "+1"
}

// nameOf returns the name of a type in the file. It fails if the file does not import its package.
func (w *walker) nameOf(t types.Type) (name string, ok bool) {
	ok = true
	name = types.TypeString(t, func(p *types.Package) string {
		if p == w.local {
			return ""
		}
		if w.names[p.Path()] == "" {
			ok = false
		}
		return w.names[p.Path()]
	})
	return name, ok
}

// isEnumeration reports whether the package of a type names values of it, as for states. The next
// number is then another thing, or nothing. Durations are numbers.
func isEnumeration(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil || named.Obj().Pkg().Path() == "time" {
		return false
	}
	scope, values := named.Obj().Pkg().Scope(), 0
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(c.Type(), t) {
			values++
		}
	}
	return values > 1
}

// importsOf returns the names of the packages that a file imports, by path.
func importsOf(f *ast.File, info *types.Info) map[string]string {
	names := make(map[string]string)
	for _, s := range f.Imports {
		path, _ := strconv.Unquote(s.Path.Value)
		if s.Name != nil {
			names[path] = s.Name.Name
		} else if p, ok := info.Implicits[s].(*types.PkgName); ok {
			names[path] = p.Name()
		} else {
			names[path] = path[strings.LastIndexByte(path, '/')+1:]
		}
	}
	return names
}
