package main

func tune() {}
