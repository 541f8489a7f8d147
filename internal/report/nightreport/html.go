package nightreport

import (
	_ "embed"
	"html/template"
	"io"
	"strings"
)

var (
	//go:embed page.html
	pageTemplate string
	//go:embed page.css
	pageStyle string
)

// WriteHTML writes the report as one page. The page has no scripts, and loads nothing.
func (o *Outline) WriteHTML(w io.Writer) error {
	t, err := template.New("page").Funcs(template.FuncMap{"join": strings.Join}).Parse(pageTemplate)
	if err != nil {
		return err
	}
	return t.Execute(w, struct {
		*Outline
		Style   template.CSS
		Verdict string
		Plots   []plot
		Columns []string
		Rows    [][]string
	}{o, template.CSS(pageStyle), verdictWord(o.Code), plots(o.Nights), nightColumns, o.NightRows(plotNights)})
}
