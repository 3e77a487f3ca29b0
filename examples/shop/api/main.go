// The shop's API lists the products in its database.
package main

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/lib/pq"
)

const release = "1.0"

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL")) // the password comes from PGPASSWORD
	if err != nil {
		log.Fatal(err)
	}
	db.SetMaxIdleConns(0) // every request logs in, so an outdated password shows at once
	http.HandleFunc("GET /products", func(w http.ResponseWriter, r *http.Request) {
		var products pq.StringArray
		if err := db.QueryRowContext(r.Context(), "SELECT array_agg(name ORDER BY name) FROM products").Scan(&products); err != nil {
			log.Print(err)
			http.Error(w, "the database is unavailable", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Access-Control-Allow-Origin", "*")
		json.NewEncoder(w).Encode(struct {
			Release  string   `json:"release"`
			Products []string `json:"products"`
		}{release, products})
	})
	log.Fatal(http.ListenAndServe(cmp.Or(os.Getenv("ADDRESS"), ":8080"), nil))
}
