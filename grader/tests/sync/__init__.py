"""Tests of the sync command.

They run against a fake Moodle on loopback. To run them against a scratch Moodle 5 on
this machine instead, set MOODLE_DIR to the folder that has its config.php, and run them
without -n. They enable the site's mobile web services, and leave users and courses
behind, so never point them at a site that is in use.

fake_state   the fake site's data, and the actions of its users
fake_server  the fake site's web services
real_site    the same actions on a real site, through drive.php
class_room   a course folder whose labs are linked to either site
"""
