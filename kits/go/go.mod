module samsa

go 1.27
