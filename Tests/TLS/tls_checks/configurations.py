"""Files for `OPENSSL_CONF`. None of them may change how a server behaves."""

from functools import cache

from .certificates import new_file

SYSTEM_DEFAULT = "openssl_conf = start\n[start]\nssl_conf = ssl\n[ssl]\nsystem_default = defaults\n[defaults]\n"
TEXTS = {
    "empty": "",
    "lax": SYSTEM_DEFAULT
    + """MinProtocol = TLSv1
        CipherString = ALL:eNULL:@SECLEVEL=0
        Ciphersuites = TLS_AES_128_CCM_8_SHA256:TLS_AES_128_GCM_SHA256
        Groups = secp160r1:secp224r1:P-256
        SignatureAlgorithms = RSA+SHA1:ECDSA+SHA1:RSA+SHA224:ECDSA+SHA224:RSA+SHA256:ECDSA+SHA256:RSA-PSS+SHA256
        Options = Compression,UnsafeLegacyRenegotiation,ClientRenegotiation
        """,
    "strict": SYSTEM_DEFAULT
    + """MinProtocol = TLSv1.3
        CipherString = ECDHE+AES256:@SECLEVEL=5
        Ciphersuites = TLS_AES_256_GCM_SHA384
        Groups = P-521
        SignatureAlgorithms = ECDSA+SHA512
        ClientSignatureAlgorithms = ECDSA+SHA512
        VerifyMode = Require
        """,
    "odd": SYSTEM_DEFAULT + "Protocol = -TLSv1.3\nOptions = -SessionTicket,-ExtendedMasterSecret\nRecordPadding = 16384\n",
    "providerless": "openssl_conf = start\n[start]\nalg_section = algorithms\n[algorithms]\ndefault_properties = fips=yes\n",
    "broken": "config_diagnostics = 1\nopenssl_conf = missing\n",
}


@cache
def configuration(name: str) -> str:
    file = new_file()
    file.write_text(TEXTS[name])
    return str(file)
