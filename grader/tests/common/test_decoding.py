"""Tests the decoding of files as editors and spreadsheets save them."""

import pytest

from labs.course.decoding import NotText, decode, decode_strictly

TEXT = 'name = "Zoë O’Brien"\r\n'


@pytest.mark.parametrize("text", [TEXT, "", "a"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_common_encodings(text, encoding, caplog):
    assert decode_strictly(text.encode(encoding)).text == text
    assert not caplog.records  # the library's warnings would reach the terminal


@pytest.mark.parametrize(
    "data, line",
    [
        (TEXT.encode() + TEXT.encode("cp1252"), 2),
        (TEXT.encode("cp1252") + TEXT.encode(), 1),
        (b"\xef\xbb\xbf\n" + TEXT.encode("cp1252"), 2),
        ("# 山田、太郎\n".encode("shift_jis"), 1),
        ("# Müller\n".encode("cp850"), 1),
        (b'<?xml encoding="koi8-r"?>\n\x81', 2),
    ],
)
def test_other_encodings_keep_their_code_but_are_not_trusted_with_names(data, line):
    assert decode(data + b"int ring;").text.endswith("int ring;")
    with pytest.raises(NotText, match=f"line {line} is not valid UTF-8"):
        decode_strictly(data)


@pytest.mark.parametrize(
    "data, reason",
    [
        (b"%PDF-1.4", "a PDF"),
        (bytes(range(1, 256)), "binary data"),
        (TEXT.encode("utf-16-be"), "NUL bytes"),
        (TEXT.encode("utf-16")[:-1], "NUL bytes"),
    ],
)
def test_other_files_are_refused(data, reason):
    with pytest.raises(NotText, match=reason):
        decode(data)
