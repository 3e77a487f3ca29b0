// Package wording formats lists and counts for messages.
package wording

import (
	"fmt"
	"io/fs"
	"strings"
)

// List joins names with commas: "a, b, c".
func List(names []string) string { return strings.Join(names, ", ") }

// OrNone is like List, but returns "none" for an empty list.
func OrNone(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return List(names)
}

// Some abbreviates a list: "a, b and 7 more".
func Some(names []string, most int) string {
	if len(names) <= most {
		return List(names)
	}
	return fmt.Sprintf("%s and %d more", List(names[:most]), len(names)-most)
}

// All joins names as "a, b and c".
func All(names []string) string { return lastBy(" and ", names) }

// Either joins names as "a, b or c".
func Either(names []string) string { return lastBy(" or ", names) }

// lastBy is like List, but separates the last two names with word.
func lastBy(word string, names []string) string {
	last := len(names) - 1
	if last < 1 {
		return List(names)
	}
	return List(names[:last]) + word + names[last]
}

// Count returns a number with its noun: "1 Unit", "2 Units".
func Count(n int, noun string) string { return Plural(n, noun, noun+"s") }

// Plural is Count for an irregular plural: "1 unit has", "2 units have".
func Plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// Capitalize converts the first letter of an ASCII string to upper case.
func Capitalize(s string) string {
	if s == "" {
		return ""
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// FirstLine returns text up to its first newline.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// FileType names the type of a file that is not regular. Git trees report a submodule as irregular.
func FileType(mode fs.FileMode) string {
	switch {
	case mode.IsDir():
		return "a directory"
	case mode&fs.ModeSymlink != 0:
		return "a symbolic link"
	case mode&fs.ModeIrregular != 0:
		return "a submodule"
	case mode&fs.ModeNamedPipe != 0:
		return "a pipe"
	case mode&fs.ModeSocket != 0:
		return "a socket"
	}
	return "a device"
}

// ShellWord quotes one word of a suggested command, if it is empty or has characters that are special to a shell.
func ShellWord(word string) string {
	if word != "" && strings.Trim(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./=:,@+%") == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
