package cifiles

import (
	"fmt"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"raftsim/internal/cli/subject"
	"raftsim/internal/tools/campaign"
)

// checkNeeds refuses jobs whose checkout lacks a program of the cluster.
func (p *place) checkNeeds(needs []subject.Need) error {
	for _, n := range needs {
		file := n.Name
		if !filepath.IsAbs(file) {
			file = filepath.Join(n.Dir, file)
		}
		if !p.checksOut(file) {
			return fmt.Errorf("the cluster needs %s, which a checkout does not have: add --install COMMAND, which installs or builds it in a job", n.Name)
		}
	}
	return nil
}

// checksOut reports whether a file is in the repository, and git does not ignore it.
func (p *place) checksOut(file string) bool {
	file, _ = filepath.Abs(file)
	target, err := filepath.EvalSymlinks(file)
	root, _ := filepath.EvalSymlinks(p.root)
	isInside := err == nil && filepath.IsLocal(relative(root, target))
	return isInside && exec.Command("git", "-C", root, "check-ignore", "--quiet", target).Run() != nil
}

// checkBuiltin refuses jobs for the built-in Raft in a repository with other code, because their pass would say nothing about that code.
func (p *place) checkBuiltin(engine string) error {
	const refusal = "these jobs would test only the built-in Raft, and not your code: "
	var commands, clusters []string
	hasCode := false
	err := p.walk(func(name string) {
		isGo, isCluster := filepath.Ext(name) == ".go", filepath.Base(name) == "cluster.toml"
		if !isGo && !isCluster || p.isOfRaftsim(name) {
			return
		}
		hasCode = true
		folder := campaign.Quoted(relative(p.current, filepath.Dir(name)))
		if isCluster {
			clusters = append(clusters, folder)
		} else if isOwnCommand(name) {
			commands = append(commands, folder)
		}
	})
	switch {
	case err != nil:
		return err
	case len(commands) > 0:
		return fmt.Errorf(refusal+"use your own command: go run -C %s . init ci %s", commands[0], engine)
	case len(clusters) > 0:
		return fmt.Errorf(refusal+"add --cluster %s", clusters[0])
	case hasCode:
		return fmt.Errorf(refusal+"add --cluster for servers, or run init ci %s with your own command that calls cli.Run", engine)
	}
	return nil
}

// isOwnCommand reports whether a file belongs to a program with the command line of simrun.
func isOwnCommand(name string) bool {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
	if err != nil || file.Name.Name != "main" || strings.HasSuffix(name, "_test.go") {
		return false
	}
	for _, imported := range file.Imports {
		if imported.Path.Value == strconv.Quote("raftsim/cmd/simrun/cli") {
			return true
		}
	}
	return false
}
