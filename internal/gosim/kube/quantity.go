package kube

import (
	"math/big"
	"regexp"
)

var quantityPattern = regexp.MustCompile(`^([+\d.]+(?:[eE][-+]?\d{1,2})?)([A-Za-z]*)$`)

// ParseQuantity returns the value of a quantity such as 500m or 128Mi, or nil.
func ParseQuantity(text string) *big.Rat {
	factors := map[string]string{
		"": "1", "n": "1e-9", "u": "1e-6", "m": "1e-3", "k": "1e3", "M": "1e6", "G": "1e9", "T": "1e12", "P": "1e15",
		"E": "1e18", "Ki": "0x1p10", "Mi": "0x1p20", "Gi": "0x1p30", "Ti": "0x1p40", "Pi": "0x1p50", "Ei": "0x1p60",
	}
	match := quantityPattern.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	number, isNumber := new(big.Rat).SetString(match[1])
	factor, isFactor := new(big.Rat).SetString(factors[match[2]])
	if !isNumber || !isFactor {
		return nil
	}
	return number.Mul(number, factor)
}
