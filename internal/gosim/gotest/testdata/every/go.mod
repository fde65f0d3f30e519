module every

go 1.26
