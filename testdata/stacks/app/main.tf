terraform {
  backend "local" {}
}

variable "url" {
  type = string
}

resource "terraform_data" "app" {
  input = var.url
}

output "greeting" {
  value = "hello from ${terraform_data.app.output}"
}
