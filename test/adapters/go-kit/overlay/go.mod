module example.com/odd.names

go 1.19

require example.com/old v0.0.0

replace example.com/old => ./old
