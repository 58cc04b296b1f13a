const SECRET_NAME =
  /(?:^|_)(?:secret|secret_?id|token|password|passwd|passphrase|plaintext|credentials?|jwt|otp|keys_base64|private_key_data|(?:api|private|secret)key|(?<!public_)key)$/u;

/** Goes by the end of the name: `secret_id` is a secret, `secret_id_accessor` and `token_ttl` are none. */
export function isSecretName(name: string): boolean {
  const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])|[.-]/gu, "_");
  return SECRET_NAME.test(words.toLowerCase());
}
