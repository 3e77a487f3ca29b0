package backendtest

import (
	"encoding/json"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"
)

// serveGCS answers a request of the JSON API, or a download of the XML API.
func (s *Server) serveGCS(w http.ResponseWriter, r *http.Request, identity Identity) {
	_, name, jsonAPI := strings.Cut(r.URL.Path, "/b/"+Bucket+"/o")
	if !jsonAPI {
		name = strings.TrimPrefix(r.URL.Path, "/"+Bucket)
	}
	name = strings.TrimPrefix(name, "/")
	content, exists := s.objects[name]
	switch {
	case !identity.valid():
		gcsError(w, http.StatusUnauthorized, "Invalid Credentials")
	case r.Method != http.MethodGet && !identity.mayWrite():
		gcsRefusal(w, "storage.objects.create")
	case r.Method == http.MethodPost:
		s.gcsUpload(w, r)
	case name == "" && !identity.mayList():
		gcsRefusal(w, "storage.objects.list")
	case name == "":
		var items []any
		for _, listed := range s.list(r.URL.Query().Get("prefix")) {
			items = append(items, s.gcsObject(listed))
		}
		writeJSON(w, map[string]any{"items": items})
	case !exists:
		gcsError(w, http.StatusNotFound, "No such object")
	case r.Method == http.MethodDelete:
		delete(s.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case jsonAPI && r.URL.Query().Get("alt") != "media":
		writeJSON(w, s.gcsObject(name))
	default:
		_, _ = w.Write(content) // the client reports a broken response
	}
}

func (s *Server) gcsUpload(w http.ResponseWriter, r *http.Request) {
	name, content, err := readUpload(r)
	_, exists := s.objects[name]
	switch {
	case err != nil:
		gcsError(w, http.StatusBadRequest, err.Error())
	case exists && r.URL.Query().Get("ifGenerationMatch") == "0":
		gcsError(w, http.StatusPreconditionFailed, "At least one of the pre-conditions you specified did not hold.")
	default:
		s.objects[name] = content
		writeJSON(w, s.gcsObject(name))
	}
}

// readUpload decodes a multipart upload, whose parts are the object's metadata and its content.
func readUpload(r *http.Request) (name string, content []byte, err error) {
	_, parameters, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil {
		return "", nil, err
	}
	parts := multipart.NewReader(r.Body, parameters["boundary"])
	part, err := parts.NextPart()
	if err != nil {
		return "", nil, err
	}
	var metadata struct{ Name string }
	if err := json.NewDecoder(part).Decode(&metadata); err != nil {
		return "", nil, err
	}
	if part, err = parts.NextPart(); err != nil {
		return "", nil, err
	}
	content, err = io.ReadAll(part)
	return metadata.Name, content, err
}

func (s *Server) gcsObject(name string) map[string]string {
	return map[string]string{"bucket": Bucket, "name": name, "generation": "1", "size": strconv.Itoa(len(s.objects[name]))}
}

func gcsRefusal(w http.ResponseWriter, permission string) {
	gcsError(w, http.StatusForbidden, "The caller does not have "+permission+" access to the Google Cloud Storage bucket.")
}

func gcsError(w http.ResponseWriter, status int, message string) {
	w.WriteHeader(status)
	writeJSON(w, map[string]any{"error": map[string]any{"code": status, "message": message}})
}

func writeJSON(w http.ResponseWriter, value any) {
	_ = json.NewEncoder(w).Encode(value) // the client reports a broken response
}
