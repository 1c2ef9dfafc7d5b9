module cutcheck/test

go 1.19
