domain = "dev.example.test"
