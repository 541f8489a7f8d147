package native

import (
	"cmp"
	"context"
	"slices"
)

// Inputs returns the files and folders from which Build makes a program, without those of the standard library
// and of downloaded modules.
func Inputs(ctx context.Context, s Source) ([]string, error) {
	if s.Version != "" && s.Module == "" {
		return nil, nil
	}
	b := newBuilder(ctx, s, s.Dir)
	if err := b.selectModules(); err != nil {
		return nil, err
	}
	const names = `{{if .Module}}{{if or .Module.Main .Module.Replace}}{{println .Dir}}{{println .Module.GoMod}}` +
		`{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{range .SFiles}}{{$.Dir}}/{{println .}}{{end}}` +
		`{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}{{end}}`
	all, err := b.list(false, names, "-deps", cmp.Or(s.Package, "."))
	slices.Sort(all)
	return slices.Compact(all), err
}
