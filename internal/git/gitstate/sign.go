package gitstate

import (
	"errors"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/hiddeco/sshsig"
	"golang.org/x/crypto/ssh"
)

// A SigningKey signs commits as Git does with gpg.format=ssh.
type SigningKey struct{ signer ssh.Signer }

// ParseSigningKey reads an SSH private key. The passphrase is used only if the key is encrypted.
func ParseSigningKey(key []byte, passphrase string) (*SigningKey, error) {
	signer, err := ssh.ParsePrivateKey(key)
	if _, encrypted := errors.AsType[*ssh.PassphraseMissingError](err); encrypted {
		if signer, err = ssh.ParsePrivateKeyWithPassphrase(key, []byte(passphrase)); err != nil {
			return nil, errors.New("the key is encrypted; set GITOPSCTR_SIGNING_KEY_PASSPHRASE to its passphrase")
		}
	}
	if err != nil {
		return nil, fmt.Errorf("not an SSH private key (%w); create one with: ssh-keygen -t ed25519", err)
	}
	return &SigningKey{signer}, nil
}

func (k *SigningKey) sign(c *object.Commit) error {
	unsigned := &plumbing.MemoryObject{}
	if err := c.EncodeWithoutSignature(unsigned); err != nil {
		return err
	}
	payload, err := unsigned.Reader()
	if err != nil {
		return err
	}
	signature, err := sshsig.Sign(payload, k.signer, sshsig.HashSHA512, "git")
	if err != nil {
		return err
	}
	c.PGPSignature = string(sshsig.Armor(signature)) // Git uses the gpgsig header for every format
	return nil
}
