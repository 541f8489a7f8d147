package recorded

import (
	"bufio"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// transactionFile writes a legal history: ten clients, four steps each, on 100 keys that are replaced after 32 writes.
func transactionFile(t testing.TB, model Model, size int) string {
	const clients, keys, writes = 10, 100, 32
	file, err := os.Create(filepath.Join(t.TempDir(), "history.edn"))
	if err != nil {
		t.Fatal(err)
	}
	contents, verb, list := [writes]string{"nil"}, "w", ""
	for i := 1; i < writes; i++ {
		contents[i] = fmt.Sprint(i)
		list += " " + contents[i]
		if model == ListAppend {
			contents[i], verb = "["+list[1:]+"]", "append"
		}
	}
	w, r := bufio.NewWriter(file), rand.New(rand.NewPCG(1, 1))
	var written [keys]int
	var responses [clients]string
	for i := range size {
		var request, response []byte
		for range 4 {
			slot := r.IntN(keys)
			key, count := written[slot]/writes*keys+slot, written[slot]%writes
			if r.IntN(2) == 0 {
				request = fmt.Appendf(request, "[:r %d nil]", key)
				response = fmt.Appendf(response, "[:r %d %s]", key, contents[count])
				continue
			}
			written[slot]++
			step := fmt.Sprintf("[:%s %d %d]", verb, key, count+1)
			request, response = append(request, step...), append(response, step...)
		}
		client := i % clients
		fmt.Fprintf(w, "%s{:process %d, :type :invoke, :f :txn, :value [%s]}\n", responses[client], client, request)
		responses[client] = fmt.Sprintf("{:process %d, :type :ok, :f :txn, :value [%s]}\n", client, response)
	}
	if err := errors.Join(w.Flush(), file.Close()); err != nil {
		t.Fatal(err)
	}
	return file.Name()
}

func TestTransactionsOfLongFile(t *testing.T) {
	path := transactionFile(t, ListAppend, 3000)
	got, err := Options{}.CheckTransactions(path, Txn, "strict-serializable", DefaultSteps)
	if err != nil || got.Committed != 2990 || got.Anomalies != nil {
		t.Fatal(got, err)
	}
}

func TestFormsOfTransactions(t *testing.T) {
	const log = "0\t:invoke\t:txn\t[[:w :x 1]]\n0\t:ok\t:txn\t[[:w :x 1]]\n1\t:invoke\t:txn\t[[:r :x nil]]\n1\t:ok\t:txn\t[[:r :x nil]]\n"
	edn := "; a comment\n" + strings.NewReplacer(
		"0\t", "{:process 0 :type ", "1\t", "{:process 1 :type ", ":txn", ":value", "\n", "}\n").Replace(log)
	utf16 := func(text string) string { return "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00" }
	const setup = "INFO jepsen.core - Running test\n"
	for name, c := range map[string]struct {
		text string
		line int // of the stale read
	}{
		"UTF-16":          {utf16(edn), 5},
		"CR":              {strings.ReplaceAll(edn, "\n", "\r"), 5},
		"log":             {log, 4},
		"log in UTF-16":   {utf16(log), 4},
		"log with spaces": {strings.ReplaceAll(log, "\t", "  "), 4},
		"long setup":      {strings.Repeat(setup, 10_000) + log, 10_004},
		"two tests":       {"0\t:invoke\t:txn\t[[:w :x nil]]\n" + setup + log, 6},
	} {
		path := filepath.Join(t.TempDir(), "history")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := Options{}.CheckTransactions(path, Txn, "strict-serializable", DefaultSteps)
		if err != nil || len(got.Anomalies) != 1 || got.Anomalies[0].Transactions[0] != c.line {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestBlockMayEndAnywhere(t *testing.T) {
	const text = "[#a.Op{:a \"ä}\\u00e4\\\"\" :b \\} :c #<x>} ; {:no 1}\n#_{:no 2} ^:m {\"a\": [12, null]}\n\ufeff{:z #{1}}]"
	read := func(cut int) (all []string) {
		s := &stream{reader: reader{text: text[:cut], line: 1}, rest: strings.NewReader(text[cut:])}
		err := newBuilder(Txn, nil).eachMap(s, func(line int, fields []value, json bool) error {
			all = append(all, fmt.Sprint(line, fields, json))
			return nil
		})
		if err != nil || len(all) != 3 || s.open != 0 {
			t.Fatal(cut, all, err)
		}
		return all
	}
	for cut := range len(text) {
		if got, want := read(cut), read(0); !reflect.DeepEqual(got, want) {
			t.Errorf("cut at %d: got %v, want %v", cut, got, want)
		}
	}
}
