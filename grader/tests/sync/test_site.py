"""Tests the messages for a site whose replies or certificate are unusual."""

import json
import ssl
from http.server import HTTPServer
from threading import Thread

import pytest

from grader.platforms.moodle.sync.assignment import Assignment
from grader.platforms.moodle.sync.site import Site, SiteError
from grader.tests.sync.fake_server import Handler, error
from tests.support import run

ERROR = json.dumps(error("understood")).encode()


@pytest.mark.parametrize(
    "body, message",
    [
        (b"\xef\xbb\xbf" + ERROR, "reported an error: understood"),
        (b"<b>Deprecated</b>: a plugin" + ERROR, 'sent "<b>Deprecated</b>: a plugin'),
        (b"null", 'sent "null"'),
        (b"[]", r'sent "\[]"'),
        (b"", 'sent ""'),
        (b"{}", r"missing or invalid field \('cm'\)"),
        (b'{"cm": null}', "missing or invalid field"),
        (b"You sent SECRET", 'sent "You sent TOKEN"'),
    ],
)
def test_an_odd_reply(fake_only, site, body, message):
    site.fault = lambda *_: (200, {}, body)
    with pytest.raises(SiteError, match=message):
        Assignment(Site(site.url, "SECRET"), 1)


def test_a_reply_without_a_date(fake_only, site, monkeypatch):
    monkeypatch.setattr(Handler, "send_response", Handler.send_response_only)
    with pytest.raises(SiteError, match="no valid Date header"):
        Site(site.url, site.token).check()


def test_a_private_certificate_authority(fake_only, site, tmp_path, monkeypatch):
    key, certificate = tmp_path / "key", tmp_path / "certificate"
    options = (
        "-x509 -newkey ed25519 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
    )
    run("openssl", "req", *options.split(), "-keyout", key, "-out", certificate)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    monkeypatch.setenv("no_proxy", "*")
    with HTTPServer(("127.0.0.1", 0), site.server.RequestHandlerClass) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

        def check(host):
            Site(f"https://{host}:{server.server_port}", site.token).check()

        with pytest.raises(SiteError, match="unknown authority.*REQUESTS_CA_BUNDLE"):
            check("127.0.0.1")
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificate))
        check("127.0.0.1")
        with pytest.raises(SiteError, match="TLS setup is invalid .*match"):
            check("localhost")
        server.shutdown()
