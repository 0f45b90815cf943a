"""The course platforms. Each is one module or package, and one entry in the registry.

interface   the base class of all platforms, with plain defaults
recipients  the default rules for delivering reports
remote      the interface for platforms that have web services
registry    lists the platforms

In a platform's package, only download.py may affect which files are graded, because
results/sources.py does not hash the other modules.
"""
