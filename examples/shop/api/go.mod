module example.com/shop/api

go 1.24

require github.com/lib/pq v1.12.3
