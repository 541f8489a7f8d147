// Package tether runs a build so that it ends with its context, and with this process, also after SIGKILL.
//
// The go command does not end its compilers when it is killed, and a killed process can end nothing. So a shell waits on a
// pipe from this process, and kills the whole build if the pipe closes early. The build stays in the process group of
// the terminal, so Ctrl-C, Ctrl-Z and the prompts of ssh work as usual.
package tether

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"sync"
)

// watcherScript reads the id of a process, and a second line when that process has ended. It stops each process before
// it lists the children, so that none is added.
const watcherScript = `
end() {
	kill -STOP "$1" || return
	for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do end "$child"; done
	kill -KILL "$1"
}
read -r build || exit
read -r ended || end "$build"
`

// startScript tells the watcher its id, and then becomes the build. So the build never runs unwatched.
const startScript = `echo $$ >&3 && exec "$@" 3>&-`

const shell = "/bin/sh"

// Run is c.Run for a command of exec.CommandContext. Without the shell, as on Windows, it adds nothing.
func Run(c *exec.Cmd) error {
	input, pipe, err := os.Pipe()
	if err != nil {
		return err
	}
	watcher := exec.Command(shell, "-c", watcherScript)
	watcher.Stdin = input
	err = watcher.Start()
	input.Close()
	release := sync.OnceFunc(func() {
		pipe.Close()
		_ = watcher.Wait() // a signal for the whole group also ends the watcher
	})
	defer release()
	if err != nil {
		return c.Run()
	}
	c.Args = append([]string{shell, "-c", startScript, shell, c.Path}, c.Args[1:]...)
	c.Path, c.ExtraFiles = shell, []*os.File{pipe}
	c.Cancel = func() error {
		release()
		return c.Process.Kill()
	}
	err = c.Run()
	fmt.Fprint(pipe, "\n\n") // a build that did not start has written no line
	return err
}

// Output is Run, and returns the standard output. Its error does not have the standard error.
func Output(c *exec.Cmd) ([]byte, error) {
	var out bytes.Buffer
	c.Stdout = &out
	err := Run(c)
	return out.Bytes(), err
}

// CombinedOutput is Run, and returns both outputs.
func CombinedOutput(c *exec.Cmd) ([]byte, error) {
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	err := Run(c)
	return out.Bytes(), err
}
