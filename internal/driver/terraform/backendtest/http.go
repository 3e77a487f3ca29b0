package backendtest

import (
	"io"
	"net/http"
)

// httpPath is the address of the backend http. Its state is the object "http", and its lock "http.tflock".
const httpPath = "/http"

// serveHTTP answers a request of the backend http. Like GitLab, it removes the lock whatever ID the request has.
func (s *Server) serveHTTP(w http.ResponseWriter, r *http.Request, identity Identity) {
	const state, lock = "http", "http.tflock"
	body, err := io.ReadAll(r.Body)
	switch {
	case err != nil:
		w.WriteHeader(http.StatusBadRequest)
	case !identity.valid():
		w.WriteHeader(http.StatusUnauthorized)
	case r.Method == http.MethodGet && s.objects[state] == nil:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		_, _ = w.Write(s.objects[state]) // the client reports a broken response
	case !identity.mayWrite():
		w.WriteHeader(http.StatusForbidden)
	case r.Method == "LOCK" && s.objects[lock] != nil:
		w.WriteHeader(http.StatusLocked)
		_, _ = w.Write(s.objects[lock]) // the client reports a broken response
	case r.Method == "LOCK":
		s.objects[lock] = body
	case r.Method == "UNLOCK":
		delete(s.objects, lock)
	default:
		s.objects[state] = body
	}
}
