package variables

import (
	"regexp"
	"strings"
)

var (
	oneWord  = regexp.MustCompile(`^[A-Za-z][a-z]{0,15}$`)
	testName = regexp.MustCompile(`^(Test|Fuzz|Example)[A-Z_]\w*(/[\w#-]+)*$`)
	// unspeakable matches more vowels or consonants in a row than words have.
	unspeakable = regexp.MustCompile(`[aeiou]{4}|[^aeiouy]{5}`)
)

// followers has, for each letter, those that often follow it in English words and in the terms of programs.
var followers = [26]string{
	"bcdfgiklmnprstuvwxyz", "abeilorsuy", "acdehiklortuy", "abdegilmorsuvy", "abcdefgilmnopqrstuvwxy", "aefilorstuy", // a to f
	"aeghilmnorsuy", "aeimnortuy", "abcdefgklmnopqrstvxz", "aeosu", "aegilnopsuy", "abdehilostuvy", "abeimopsuy", // g to m
	"acdefgiklmnostuvy", "abcdefgiklmnoprstuvwxy", "adehilmoprstuy", "lu", "abcdefgiklmnoprstuvwy", "acdefhiklmnopqstuwy", // n to s
	"abcdefghilmnorstuwy", "abcdefgilmnoprst", "aeio", "adehinors", "aceipt", "celmnopst", "aeio", // t to z
}

// isWord reports whether a value is a word or the name of a Go test, which programs and people also write by themselves.
// Random letters are rarely one.
func isWord(value string) bool {
	if !oneWord.MatchString(value) {
		return testName.MatchString(value)
	}
	word := strings.ToLower(value)
	for i := 1; i < len(word); i++ {
		if strings.IndexByte(followers[word[i-1]-'a'], word[i]) < 0 {
			return false
		}
	}
	return !unspeakable.MatchString(word)
}
