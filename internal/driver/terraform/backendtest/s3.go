package backendtest

import (
	"bytes"
	"encoding/xml"
	"io"
	"net/http"
	"strings"
	"time"
)

// serveS3 answers a path-style request. Like many S3-compatible servers, it does not say which permission a refused request lacks.
func (s *Server) serveS3(w http.ResponseWriter, r *http.Request, identity Identity) {
	name := strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, "/"+Bucket), "/")
	content, exists := s.objects[name]
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	switch {
	case !identity.valid():
		s3Error(w, http.StatusBadRequest, "ExpiredToken", "The provided token has expired.")
	case !reads && !identity.mayWrite(), !exists && !identity.mayList(): // only who may list learns that an object is missing
		s3Error(w, http.StatusForbidden, "AccessDenied", "Access Denied")
	case name == "":
		s3List(w, s.list(r.URL.Query().Get("prefix")))
	case r.Method == http.MethodDelete:
		delete(s.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut && exists && r.Header.Get("If-None-Match") != "":
		s3Error(w, http.StatusPreconditionFailed, "PreconditionFailed", "The object exists.")
	case r.Method == http.MethodPut:
		body, err := io.ReadAll(r.Body)
		if err != nil {
			s3Error(w, http.StatusBadRequest, "IncompleteBody", err.Error())
			return
		}
		s.objects[name] = body
	case exists:
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
	default:
		s3Error(w, http.StatusNotFound, "NoSuchKey", "The specified key does not exist.")
	}
}

func s3List(w http.ResponseWriter, names []string) {
	type object struct{ Key string }
	var list struct {
		XMLName  xml.Name `xml:"ListBucketResult"`
		Contents []object
	}
	for _, name := range names {
		list.Contents = append(list.Contents, object{name})
	}
	_ = xml.NewEncoder(w).Encode(list) // the client reports a broken response
}

func s3Error(w http.ResponseWriter, status int, code, message string) {
	w.WriteHeader(status)
	_ = xml.NewEncoder(w).Encode(struct { // the client reports a broken response
		XMLName       xml.Name `xml:"Error"`
		Code, Message string
	}{Code: code, Message: message})
}
