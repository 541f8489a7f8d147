// Package browsertest lets tests use pages in a browser.
package browsertest

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// Chromium drives a browser without a window. It speaks the protocol of Chrome's developer tools over
// two pipes, so it needs no port.
type Chromium struct {
	t       testing.TB
	in      io.Writer
	answers chan answer
	last    int
	Session string // of the open page; "": calls go to the browser itself
}

type answer struct {
	ID     int             `json:"id"`
	Result json.RawMessage `json:"result"`
	Error  *struct {
		Message string `json:"message"`
	} `json:"error"`
}

// New starts a browser with an empty profile. Without chromium, it skips the test.
func New(t testing.TB) *Chromium {
	path, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("chromium is not installed, so the page is not tested")
	}
	fromTest, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, toTest, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	arguments := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
		"--user-data-dir=" + t.TempDir(), "--remote-debugging-pipe", "about:blank",
	}
	if os.Geteuid() == 0 {
		arguments = append([]string{"--no-sandbox"}, arguments...)
	}
	cmd := exec.Command(path, arguments...)
	cmd.ExtraFiles = []*os.File{fromTest, toTest} // 3 and 4, as the browser expects
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	fromTest.Close()
	toTest.Close()
	c := &Chromium{t: t, in: in, answers: make(chan answer, 16)}
	t.Cleanup(func() {
		c.Session = ""
		c.Call("Browser.close", nil)
		in.Close()
		cmd.Wait()
	})
	go func() {
		defer close(c.answers)
		for r := bufio.NewReader(out); ; {
			text, err := r.ReadBytes(0)
			if err != nil {
				return
			}
			var a answer
			if json.Unmarshal(text[:len(text)-1], &a) == nil && a.ID > 0 { // the others are events
				c.answers <- a
			}
		}
	}()
	return c
}

// Call calls a method of the protocol and returns its result.
func (c *Chromium) Call(method string, parameters map[string]any) json.RawMessage {
	c.t.Helper()
	result, err := c.try(method, parameters)
	must(c.t, err)
	return result
}

// try is Call, but returns the error with which the browser refuses the call.
func (c *Chromium) try(method string, parameters map[string]any) (json.RawMessage, error) {
	c.t.Helper()
	c.last++
	message := map[string]any{"id": c.last, "method": method, "params": parameters}
	if c.Session != "" {
		message["sessionId"] = c.Session
	}
	text, err := json.Marshal(message)
	if err != nil {
		c.t.Fatal(err)
	}
	if _, err := c.in.Write(append(text, 0)); err != nil {
		c.t.Fatal(err)
	}
	for {
		select {
		case a, ok := <-c.answers:
			switch {
			case !ok:
				c.t.Fatalf("%s: the browser has ended", method)
			case a.ID != c.last:
				continue
			case a.Error != nil:
				return nil, fmt.Errorf("%s: %s", method, a.Error.Message)
			}
			return a.Result, nil
		case <-time.After(2 * time.Minute):
			c.t.Fatalf("%s: no answer in 2 minutes", method)
		}
	}
}

// Open opens a page in a window of this size.
func (c *Chromium) Open(address string, width, height int, dark bool) {
	c.t.Helper()
	c.Session = ""
	var target struct{ TargetID, SessionID string }
	must(c.t, json.Unmarshal(c.Call("Target.createTarget", map[string]any{"url": "about:blank"}), &target))
	must(c.t, json.Unmarshal(c.Call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}), &target))
	c.Session = target.SessionID
	c.Call("Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 500})
	scheme := "light"
	if dark {
		scheme = "dark"
	}
	c.Call("Emulation.setEmulatedMedia", map[string]any{"features": []any{map[string]any{"name": "prefers-color-scheme", "value": scheme}}})
	c.Call("Page.enable", nil)
	c.Call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": `addEventListener("error", (e) => { window.failure ??= e.error?.stack; })`})
	c.Call("Page.navigate", map[string]any{"url": address})
}

// Run evaluates JavaScript in the page and returns its value as text. It fails if a script of the page has failed.
func (c *Chromium) Run(script string) string {
	c.t.Helper()
	value, err := c.evaluate(script)
	must(c.t, err)
	return value
}

// evaluate is Run, but returns an error if the browser could not run the script to its end.
func (c *Chromium) evaluate(script string) (string, error) {
	c.t.Helper()
	response, err := c.try("Runtime.evaluate", map[string]any{"expression": "if (window.failure) throw new Error(failure);\n" + script, "returnByValue": true, "awaitPromise": true})
	if err != nil {
		return "", err
	}
	var result struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	must(c.t, json.Unmarshal(response, &result))
	if result.ExceptionDetails != nil {
		c.t.Fatalf("%s\n%s", script, result.ExceptionDetails.Exception.Description)
	}
	return fmt.Sprint(result.Result.Value), nil
}

// Wait waits until an expression is true. The browser refuses scripts while it changes to another page, so Wait then asks again.
func (c *Chromium) Wait(condition string) {
	c.t.Helper()
	for end := time.Now().Add(3 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if value, _ := c.evaluate("!!(" + condition + ")"); value == "true" {
			return
		}
		if time.Now().After(end) {
			c.t.Fatalf("not true in 3 minutes: %s\nthe page says: %s", condition, c.Run("document.body.innerText.slice(0, 1000)"))
		}
	}
}

// Download returns the content of the file that a script lets the page save.
func (c *Chromium) Download(script, name string) string {
	c.t.Helper()
	dir := c.t.TempDir()
	c.Call("Browser.setDownloadBehavior", map[string]any{"behavior": "allow", "downloadPath": dir})
	c.Run(script)
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		// The browser writes the file under another name first.
		if text, err := os.ReadFile(filepath.Join(dir, name)); err == nil && len(text) > 0 {
			return string(text)
		} else if time.Now().After(end) {
			c.t.Fatalf("no file %s in a minute: %v", name, err)
		}
	}
}

// Click clicks at a place of the window, which a script returns as "x y".
func (c *Chromium) Click(place string) {
	c.t.Helper()
	var x, y float64
	if _, err := fmt.Sscan(c.Run(place), &x, &y); err != nil {
		c.t.Fatalf("%s: %v", place, err)
	}
	for _, kind := range []string{"mouseMoved", "mousePressed", "mouseReleased"} {
		c.Call("Input.dispatchMouseEvent", map[string]any{"type": kind, "x": x, "y": y, "button": "left", "clickCount": 1})
	}
}

// MiddleOf returns the script for the place of the first element that a selector finds.
func MiddleOf(selector string) string {
	return fmt.Sprintf(`((box) => (box.x + box.width / 2) + " " + (box.y + box.height / 2))(document.querySelector(%q).getBoundingClientRect())`, selector)
}

// Shows checks that an element with a text is in the window, and that nothing covers it.
func (c *Chromium) Shows(selector, text string) {
	c.t.Helper()
	c.Run("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))")
	all := fmt.Sprintf("[...document.querySelectorAll(%q)]", selector)
	if c.Run(all+fmt.Sprintf(`.some((element) => {
		const box = element.getBoundingClientRect();
		return element.textContent.includes(%q) && document.elementsFromPoint(box.x + box.width / 2, box.y + box.height / 2).includes(element);
	})`, text)) != "true" {
		c.t.Errorf("the window shows no %s with %q; the page has %.600s", selector, text, c.Run("JSON.stringify("+all+".map((element) => element.textContent))"))
	}
}

// Touch puts a finger on a place of the window, as Click does, moves it up by some pixels, and lifts it.
func (c *Chromium) Touch(place string, up float64) {
	c.t.Helper()
	var x, y float64
	if _, err := fmt.Sscan(c.Run(place), &x, &y); err != nil {
		c.t.Fatalf("%s: %v", place, err)
	}
	finger := func(kind string, points ...any) {
		c.Call("Input.dispatchTouchEvent", map[string]any{"type": kind, "touchPoints": append([]any{}, points...)})
	}
	finger("touchStart", map[string]any{"x": x, "y": y})
	for moved := 20.0; moved <= up; moved += 20 {
		finger("touchMove", map[string]any{"x": x, "y": y - moved})
	}
	finger("touchEnd")
}

// Press presses a key.
func (c *Chromium) Press(key string) {
	c.t.Helper()
	text := ""
	if len(key) == 1 {
		text = key
	} else if key == "Enter" {
		text = "\r"
	}
	code := map[string]int{"Tab": 9, "Enter": 13, "Escape": 27, " ": 32}[key] // the browser itself reacts to these
	for _, kind := range []string{"keyDown", "keyUp"} {
		parameters := map[string]any{"type": kind, "key": key, "windowsVirtualKeyCode": code}
		if kind == "keyDown" && text != "" {
			parameters["text"] = text
		}
		c.Call("Input.dispatchKeyEvent", parameters)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
