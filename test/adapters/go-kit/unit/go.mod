module cutcheck

go 1.21
