domain = "prod.example.test"
