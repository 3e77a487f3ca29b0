package command

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkMirrors refuses the first run of a script that would delete a build result from its target. A line such as rsync --delete often moves
// from a workflow into a Command, while the build stays in an earlier step, whose files the checkout lacks.
//
// Only the script's text distinguishes it from a migration beside the same files. A script that names the directory builds or excludes it.
func (s spec) checkMirrors(ctx context.Context, u driver.Unit) error {
	canCheck := s.Source != nil && u.Commit != nil && u.Checkout.LackedBuildResults != nil && u.Previous.HasPrecedent != nil
	if !canCheck || u.Previous.Result != nil {
		return nil
	}
	files, err := u.Commit() // a read in the checkout would count as the script's own
	if err != nil {
		return err
	}
	script := readMirrors(files, s.Source.Path, s.Commands.Apply)
	var lost []string
	for _, dir := range script.sources {
		lost = append(lost, slices.DeleteFunc(u.Checkout.LackedBuildResults(ctx, dir), script.mentions)...)
	}
	if len(lost) == 0 {
		return nil
	}
	isOld, err := u.Previous.HasPrecedent(ctx, func(name string, other *document.Node) bool {
		sameScript := other.Path("source", "path").Str() == s.Source.Path && other.Path("commands", "apply").Str() == s.Commands.Apply
		return name == u.QualifiedName || sameScript
	})
	if isOld || err != nil {
		return err
	}
	lost = slices.Compact(slices.Sorted(slices.Values(lost)))
	return driver.Invalid("/commands/apply",
		fmt.Sprintf("would delete %s from its target, because the Unit's checkout has no files that Git ignores", wording.Some(lost, 3)),
		"build them with spec.prepare, or exclude them in the command by name")
}

// mirrors describes the commands of a script that copy a directory, and delete the target's other files.
type mirrors struct {
	// sources are the paths, from the root of the repository, that those commands may copy.
	sources []string
	// names has the elements of all paths that the script mentions up to its last such command, except for the targets.
	names map[string]bool
	// excluded are the patterns that those commands leave out.
	excluded []string
	// built are the directories in which a build tool runs before the last of them.
	built []string
}

// mentions reports whether the script builds or excludes a path.
func (m mirrors) mentions(name string) bool {
	isBuilt := slices.ContainsFunc(m.built, func(dir string) bool { return dir == "." || strings.HasPrefix(name, dir+"/") })
	return isBuilt || m.names[path.Base(name)] || slices.ContainsFunc(m.excluded, func(pattern string) bool {
		return doublestar.MatchUnvalidated("**/"+strings.Trim(pattern, "/")+"/**", name)
	})
}

var (
	// deletingCopy matches a command such as rsync --delete, aws s3 sync --delete, gsutil rsync -d or rclone sync.
	deletingCopy = regexp.MustCompile(`(sync|mirror)\s(.*\s)?--del(ete[\w-]*)?(\s|\)|$)|\bgsutil\s.*rsync\s(.*\s)?-r?dr?\s|\brclone\s+sync\s`)
	// building matches a command whose results only its own files name.
	building  = regexp.MustCompile(`^\(?\s*(make\b|(npm|pnpm|yarn|bun)\s+(run\s+)?build)`)
	comment   = regexp.MustCompile(`(?m)(^|\s)#.*`)
	shellLine = regexp.MustCompile(`^#!.*sh\b`)
	// plainScript joins continued lines, and gives the working directory one spelling.
	plainScript = strings.NewReplacer("\\\n", " ", "${PWD}", ".", "$PWD", ".", "$(pwd)", ".")
)

// readMirrors reads a script that runs in dir, the shell scripts that it names, and the lists of exclusions of its copies.
func readMirrors(files fs.FS, dir, script string) mirrors {
	var m mirrors
	var built []string
	read, named := map[string]bool{}, map[string]bool{}
	var scan func(dir, text string)
	scan = func(dir, text string) {
		for _, c := range simpleCommands(dir, text) {
			if building.MatchString(c.text) {
				built = append(built, path.Clean(c.dir))
			}
			mentioned, operands := c.words, c.operands()
			deletes := deletingCopy.MatchString(c.text) && len(operands) > 0
			if deletes {
				target := operands[len(operands)-1]
				mentioned = slices.DeleteFunc(slices.Clone(mentioned), func(word string) bool { return word == target })
				m.sources = append(m.sources, c.paths(operands[:len(operands)-1])...)
				m.excluded = append(m.excluded, c.exclusions()...)
			}
			for name := range strings.FieldsFuncSeq(strings.Join(mentioned, "/"), func(r rune) bool { return strings.ContainsRune("/*{},", r) }) {
				named[name] = true
			}
			for _, file := range c.paths(operands) {
				content := smallFile(files, file)
				isShellScript := strings.HasSuffix(file, ".sh") || shellLine.MatchString(content)
				if !read[file] && (isShellScript || deletes) {
					read[file] = true
					scan(c.dir, content)
				}
				if deletes && !isShellScript {
					m.excluded = append(m.excluded, strings.Fields(comment.ReplaceAllString(content, "$1"))...)
				}
			}
			if deletes { // a later command, such as a restart, cannot build anything in time
				m.names, m.built = maps.Clone(named), slices.Clone(built)
			}
		}
	}
	scan(dir, script)
	return m
}

// smallFile returns the content of a file, or "" for a path that is no file or is too large for a script, such as a database dump.
func smallFile(files fs.FS, name string) string {
	const maxSize = 64 << 10
	if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() || info.Size() > maxSize {
		return ""
	}
	data, _ := fs.ReadFile(files, name) // the script reports an unreadable file
	return string(data)
}

// A simpleCommand is one command of a script, with the directory in which it probably runs.
type simpleCommand struct {
	dir, text string
	words     []string
}

// simpleCommands splits a script that starts in dir. It is no parser: it ignores quotes, and follows only a cd to a literal path.
func simpleCommands(dir, script string) (commands []simpleCommand) {
	code := comment.ReplaceAllString(plainScript.Replace(script), "$1")
	outer := "" // the directory outside a subshell
	for text := range strings.FieldsFuncSeq(code, func(r rune) bool { return strings.ContainsRune("\n;&|", r) }) {
		text = strings.TrimSpace(text)
		if strings.HasPrefix(text, "(") {
			outer = dir
		}
		words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\"'=()", r) })
		commands = append(commands, simpleCommand{dir: dir, text: text, words: words})
		if len(words) == 2 && words[0] == "cd" && !strings.ContainsAny(words[1][:1], "$-") {
			dir = path.Join(dir, words[1])
		}
		if outer != "" && strings.HasSuffix(text, ")") {
			dir, outer = outer, ""
		}
	}
	return commands
}

// operands returns the words that are neither options, redirections nor the patterns of --exclude and --include.
func (c simpleCommand) operands() (operands []string) {
	for i, word := range c.words {
		if strings.ContainsAny(word, "<>") {
			break
		}
		isPattern := i > 0 && (c.words[i-1] == "--exclude" || c.words[i-1] == "--include")
		if !isPattern && !strings.HasPrefix(word, "-") {
			operands = append(operands, word)
		}
	}
	return operands
}

// exclusions returns the patterns of --exclude.
func (c simpleCommand) exclusions() (patterns []string) {
	for i, word := range c.words {
		if i > 0 && c.words[i-1] == "--exclude" {
			patterns = append(patterns, word)
		}
	}
	return patterns
}

// paths returns the paths in the repository that some words of the command may stand for. "dir/*" stands for dir.
func (c simpleCommand) paths(words []string) (paths []string) {
	for _, word := range words {
		if path.Base(word) == "*" {
			word = path.Dir(word)
		}
		if name := path.Join(c.dir, word); !path.IsAbs(word) && fs.ValidPath(name) {
			paths = append(paths, name)
		}
	}
	return paths
}
