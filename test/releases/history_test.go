package releases

import (
	"crypto/sha1"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A history has the Git objects and refs of the fast-export streams in recordings. It computes the objects' IDs itself, because a
// stream lacks them and a Git process for each recording would cost more than the comparison.
type history struct {
	refs    map[string]string // commit IDs by the ref's full name
	commits map[string]commit
	blobs   map[string]string
	added   []string // the commits of the last stream
	origins origins
}

type commit struct {
	ref     string // one of the refs that contain it
	author  string // the name and the address of the author, and of the committer
	message string
	parents []string
	tree    string
	files   map[string]treeEntry // by path
	changed []string             // the paths that it writes or deletes
}

type treeEntry struct{ mode, id string }

// extend returns the history after a further stream, whose refs replace the earlier ones. The zero history is empty.
func (h history) extend(stream string) (history, error) {
	next := history{
		refs: map[string]string{}, commits: copyOf(h.commits), blobs: copyOf(h.blobs), origins: copyOf(h.origins),
	}
	r := &streamReader{rest: stream, marks: map[string]string{}}
	for r.rest != "" && r.err == nil {
		switch command, ref, _ := strings.Cut(r.line(), " "); command {
		case "":
		case "blob":
			next.readBlob(r)
		case "commit":
			id := next.readCommit(r, ref)
			next.refs[ref], next.added = id, append(next.added, id)
		case "reset":
			if from, ok := r.field("from"); ok {
				next.refs[ref] = r.resolve(from)
			}
		default:
			r.err = fmt.Errorf("unknown command %q in the stream", command)
		}
	}
	return next, r.err
}

func copyOf[M ~map[string]V, V any](m M) M {
	copied := make(M, len(m))
	maps.Copy(copied, m)
	return copied
}

func (h history) readBlob(r *streamReader) {
	mark, _ := r.field("mark")
	content := r.data()
	id := document.BlobID([]byte(content))
	r.marks[mark], h.blobs[id] = id, content
	h.origins.add(id, "blob "+content)
}

// readCommit adds a commit and its trees, and returns its ID.
func (h history) readCommit(r *streamReader, ref string) string {
	mark, _ := r.field("mark")
	author, _ := r.field("author")
	committer, _ := r.field("committer")
	c := commit{ref: ref, author: withoutTime(author) + " " + withoutTime(committer), message: r.data()}
	if from, ok := r.field("from"); ok {
		c.parents = append(c.parents, r.resolve(from))
	}
	for merge, ok := r.field("merge"); ok; merge, ok = r.field("merge") {
		c.parents = append(c.parents, r.resolve(merge))
	}
	c.files, c.changed = readFiles(r, h.commits[c.firstParent()].files)
	c.tree = h.addTree(c.files)

	object := "tree " + c.tree + "\n"
	for _, parent := range c.parents {
		object += "parent " + parent + "\n"
	}
	id := hashObject("commit", object+"author "+author+"\ncommitter "+committer+"\n\n"+c.message)
	r.marks[mark], h.commits[id] = id, c
	return id
}

func (c commit) firstParent() string {
	if len(c.parents) == 0 {
		return ""
	}
	return c.parents[0]
}

// withoutTime returns the name and the address in a commit's signature.
func withoutTime(signature string) string { return signature[:strings.LastIndex(signature, ">")+1] }

// readFiles returns the files of a commit's parent with the commit's changes, and the changed paths.
func readFiles(r *streamReader, parent map[string]treeEntry) (files map[string]treeEntry, changed []string) {
	files = copyOf(parent)
	for {
		if path, ok := r.field("D"); ok {
			delete(files, path)
			changed = append(changed, path)
			continue
		}
		change, ok := r.field("M")
		if !ok {
			return files, changed
		}
		mode, rest, _ := strings.Cut(change, " ")
		blob, path, _ := strings.Cut(rest, " ")
		files[path] = treeEntry{mode, r.resolve(blob)}
		changed = append(changed, path)
	}
}

// addTree adds the tree with some files and its subtrees, and returns its ID.
func (h history) addTree(files map[string]treeEntry) string {
	entries := map[string]treeEntry{} // a directory's name ends with a slash, as in Git's sort order
	directories := map[string]map[string]treeEntry{}
	for path, file := range files {
		directory, rest, isNested := strings.Cut(path, "/")
		if !isNested {
			entries[path] = file
			continue
		}
		if directories[directory] == nil {
			directories[directory] = map[string]treeEntry{}
		}
		directories[directory][rest] = file
	}
	for directory, nested := range directories {
		entries[directory+"/"] = treeEntry{"40000", h.addTree(nested)}
	}

	var object []byte
	var listing []string
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		entry := entries[name]
		object = append(object, entry.mode+" "+strings.TrimSuffix(name, "/")+"\x00"...)
		object, _ = hex.AppendDecode(object, []byte(entry.id)) // the ID was computed here
		listing = append(listing, entry.mode+" "+name+" "+entry.id)
	}
	id := hashObject("tree", string(object))
	h.origins.add(id, "tree", listing...)
	return id
}

func hashObject(kind, content string) string {
	sum := sha1.Sum([]byte(kind + " " + strconv.Itoa(len(content)) + "\x00" + content))
	return hex.EncodeToString(sum[:])
}

// A streamReader reads the lines of a fast-export stream.
type streamReader struct {
	rest  string
	marks map[string]string // object IDs by mark, such as ":1"
	err   error
}

func (r *streamReader) line() (line string) {
	line, r.rest, _ = strings.Cut(r.rest, "\n")
	return line
}

// field reads the next line if it begins with a keyword, and returns the rest of that line.
func (r *streamReader) field(keyword string) (value string, ok bool) {
	if !strings.HasPrefix(r.rest, keyword+" ") {
		return "", false
	}
	return r.line()[len(keyword)+1:], true
}

func (r *streamReader) data() (data string) {
	field, _ := r.field("data")
	size, err := strconv.Atoi(field)
	if err != nil || size > len(r.rest) {
		r.err = fmt.Errorf("invalid size %q in the stream", field)
		return ""
	}
	data, r.rest = r.rest[:size], r.rest[size:]
	return data
}

// resolve returns the object ID of a mark. It returns an ID unchanged.
func (r *streamReader) resolve(name string) string {
	if id, isMark := r.marks[name]; isMark {
		return id
	}
	return name
}
