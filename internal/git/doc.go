// Package git groups the packages that read, fetch and push commits. They are the only users of go-git, and know nothing of documents.
//
//   - gitstate: the private object store. It reads the user's clone without changing it, fetches, and pushes by compare-and-swap.
//   - push: the queue that commits changes, lets them share a push, and builds them again after a lost race
//   - transport: the connections to a remote, with their credentials
//   - gittest, storetest: repositories, servers and stores for tests
package git
