terraform {
  backend "s3" {}
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

variable "name" { type = string }

resource "aws_s3_bucket" "site" {
  bucket        = var.name
  force_destroy = true
}

output "name" { value = aws_s3_bucket.site.bucket }
